/**
 * Runs the methods with {@code @CommanderOnly}. A proxy hands each call to {@code CommanderJobs},
 * which lets it through while this instance has a term for the job: as the commander, or as the
 * deputy for a job that the commander lacks.
 */
@NullMarked
package dev.starling.spring.internal.jobs;

import org.jspecify.annotations.NullMarked;
