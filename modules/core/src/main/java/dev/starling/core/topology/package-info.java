/** Leader election by seniority or by quorum, and roles. */
@NullMarked
package dev.starling.core.topology;

import org.jspecify.annotations.NullMarked;
