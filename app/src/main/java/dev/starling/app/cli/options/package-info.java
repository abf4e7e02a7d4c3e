/** Options, value types and base classes that many commands share. */
@NullMarked
package dev.starling.app.cli.options;

import org.jspecify.annotations.NullMarked;
