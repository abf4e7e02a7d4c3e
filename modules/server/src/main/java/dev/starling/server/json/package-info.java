/** Converts values to JSON and back. {@code docs/reference/http.md} defines the mapping. */
@NullMarked
package dev.starling.server.json;

import org.jspecify.annotations.NullMarked;
