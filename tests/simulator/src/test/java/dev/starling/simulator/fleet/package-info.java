/**
 * Random fleets, built with the public test kit. {@code FleetPlan} draws the nodes and links,
 * {@code Fleet} knows which of them work, {@code RandomFleet} causes faults and traffic, and {@code
 * FleetChecker} compares what the nodes report with the paths that really exist.
 */
package dev.starling.simulator.fleet;
