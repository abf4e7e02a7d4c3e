/** Helpers of the server and the command line. */
@NullMarked
package dev.starling.server.internal;

import org.jspecify.annotations.NullMarked;
