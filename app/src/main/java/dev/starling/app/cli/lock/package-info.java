/** The commands for named locks. */
@NullMarked
package dev.starling.app.cli.lock;

import org.jspecify.annotations.NullMarked;
