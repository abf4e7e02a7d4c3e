/** Support for discovery strategies, including those of applications. */
package dev.starling.discovery;
