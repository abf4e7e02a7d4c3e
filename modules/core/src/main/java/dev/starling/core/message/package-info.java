/** The messages between Starling nodes, independent of their encoding. */
package dev.starling.core.message;
