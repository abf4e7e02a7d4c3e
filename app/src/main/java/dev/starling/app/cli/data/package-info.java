/** The commands that read and write shared data and send messages. */
@NullMarked
package dev.starling.app.cli.data;

import org.jspecify.annotations.NullMarked;
