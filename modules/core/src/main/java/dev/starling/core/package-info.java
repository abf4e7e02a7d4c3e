/**
 * A node as one state machine: inputs carry their time, and effects go to the interfaces in {@code
 * port}. This package only joins the protocols: {@code SwarmCore} creates and lists them, and each
 * class named {@code …Effects} answers what one protocol asks about the others.
 */
package dev.starling.core;
