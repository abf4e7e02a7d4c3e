/** HTTP connections, access control and limits. */
@NullMarked
package dev.starling.server.http.transport;

import org.jspecify.annotations.NullMarked;
