/** The stored form of the entries of collections, and the sizes and limits of values. */
package dev.starling.core.value;
