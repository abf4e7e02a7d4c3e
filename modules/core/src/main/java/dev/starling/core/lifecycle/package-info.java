/**
 * The state of the process as a whole: whether it is ready, whether its disk works, and whether it
 * may end. It is derived from the protocols, and none of them depends on this package.
 */
package dev.starling.core.lifecycle;
