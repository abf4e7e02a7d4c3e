/** Encodes and decodes the external term format in Netty buffers. */
package dev.starling.erldist.codec;
