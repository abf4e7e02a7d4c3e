/** Labels: what each process announces about itself, such as its tags. */
@NullMarked
package dev.starling.core.label;

import org.jspecify.annotations.NullMarked;
