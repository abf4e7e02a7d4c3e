/** Checks that programs and stored data of released versions keep working. */
@NullMarked
package dev.starling.compat;

import org.jspecify.annotations.NullMarked;
