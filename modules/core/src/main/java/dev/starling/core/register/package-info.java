/**
 * The register: an entry for each leaf in an ordinary shared map, which outlasts its membership. It
 * only records, and no other protocol depends on it. See {@code
 * docs/internals/protocols/leaves.md}.
 */
@NullMarked
package dev.starling.core.register;

import org.jspecify.annotations.NullMarked;
