/** Text for a terminal. */
@NullMarked
package dev.starling.app.cli.text;

import org.jspecify.annotations.NullMarked;
