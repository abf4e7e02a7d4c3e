/** The routes of the HTTP API, one class per endpoint. */
@NullMarked
package dev.starling.server.http.endpoint;

import org.jspecify.annotations.NullMarked;
