/**
 * Ties the life of the node to that of the application. It knows the adapters whose work must end
 * before the node leaves.
 */
@NullMarked
package dev.starling.spring.internal.node;

import org.jspecify.annotations.NullMarked;
