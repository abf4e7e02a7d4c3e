/**
 * Checks of what nodes do. Each check has its own model of the protocol, and shares no code with
 * the classes that it checks.
 */
package dev.starling.testkit.check;
