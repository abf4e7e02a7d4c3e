/** Discovery of Kubernetes pods, and the commander's lease in the Kubernetes API. */
package dev.starling.discovery.kubernetes;
