/** The syntax and the meaning of the grants of restricted leaves. Depends on no other package. */
@NullMarked
package dev.starling.core.grant;

import org.jspecify.annotations.NullMarked;
