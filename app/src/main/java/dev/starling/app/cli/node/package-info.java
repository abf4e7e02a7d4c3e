/** The commands that run nodes, and their options. */
@NullMarked
package dev.starling.app.cli.node;

import org.jspecify.annotations.NullMarked;
