/**
 * What the Spring starter needs of a node beyond its API, above all named jobs. Each node announces
 * its jobs with its state. A job runs on the commander if that has announced it, and otherwise on a
 * deputy that holds a lock.
 *
 * <p>Invariant: a node's list is complete once it no longer says that it starts. So within one term
 * a job runs either on the commander or on deputies, and its tokens rise.
 */
@NullMarked
package dev.starling.swarm.internal.host;

import org.jspecify.annotations.NullMarked;
