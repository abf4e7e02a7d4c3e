/** Code shared by the discovery strategies. Not part of the public API. */
package dev.starling.discovery.internal;
