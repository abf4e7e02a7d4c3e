/**
 * Lets Bucket4j keep its buckets in a shared map. Each decision is an {@code update} of one key, so
 * a limit holds for the whole swarm wherever updates are atomic.
 */
package dev.starling.bucket4j;
