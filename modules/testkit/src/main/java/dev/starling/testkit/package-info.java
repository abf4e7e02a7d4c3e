/**
 * A swarm in memory and in virtual time, for tests of applications that use Starling.
 *
 * <p>{@link dev.starling.testkit.VirtualSwarm} runs the production classes, and encodes and decodes
 * each message. Only sockets, clocks and random sources are simulated. The test advances time; one
 * virtual minute takes milliseconds. The same seed gives the same run, so a failing test fails
 * again with the same seed.
 *
 * <pre>{@code
 * VirtualSwarm swarm = new VirtualSwarm(7);
 * swarm.add("a", "b", "c");
 * swarm.start("a", "b", "c");
 * swarm.advanceUntil(swarm::isFullyConnected, Duration.ofSeconds(10));
 * MyApp app = new MyApp(swarm.node("a")); // takes a Swarm;
 * swarm.cut("a", "b");
 * swarm.advance(Duration.ofMinutes(1));
 * }</pre>
 *
 * <p>The swarm also checks the health monitor of each node continuously. If a node violates a rule,
 * {@code advance} throws an {@link AssertionError}.
 *
 * <p>What a listener, handler or task throws is only logged, as on a real node, even if it is an
 * {@code AssertionError}. Let it collect what it receives, and assert on that after {@code
 * advance}.
 *
 * <p>{@link dev.starling.testkit.scenario.Simulation} is a test of Starling itself. It writes to
 * the shared state under random faults, and compares each node with a log of all operations.
 *
 * <p>A swarm and its nodes must be used by one thread only.
 */
package dev.starling.testkit;
