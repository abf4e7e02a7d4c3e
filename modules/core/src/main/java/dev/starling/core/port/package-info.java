/**
 * Interfaces through which the core acts on its environment. The application and the simulator
 * implement them.
 */
package dev.starling.core.port;
