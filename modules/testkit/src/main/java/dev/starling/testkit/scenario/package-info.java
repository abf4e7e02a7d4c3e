/** Random test scenarios, each determined by its seed. */
package dev.starling.testkit.scenario;
