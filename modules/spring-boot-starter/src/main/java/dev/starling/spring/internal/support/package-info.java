/**
 * What several adapters need: annotated methods, proxies, transactions, local terms and the names
 * of keys. It depends on no adapter.
 */
@NullMarked
package dev.starling.spring.internal.support;

import org.jspecify.annotations.NullMarked;
