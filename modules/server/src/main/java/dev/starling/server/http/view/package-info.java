/** Nodes, links and the topology as JSON. */
@NullMarked
package dev.starling.server.http.view;

import org.jspecify.annotations.NullMarked;
