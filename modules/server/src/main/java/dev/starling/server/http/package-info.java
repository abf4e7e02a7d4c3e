/** The HTTP interface of a node; see {@code docs/reference/http.md}. */
@NullMarked
package dev.starling.server.http;

import org.jspecify.annotations.NullMarked;
