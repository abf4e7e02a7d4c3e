/** Native cryptography for the TLS of {@code starling node}. */
@NullMarked
package dev.starling.app.crypto;

import org.jspecify.annotations.NullMarked;
