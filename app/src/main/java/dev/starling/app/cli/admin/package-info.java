/** The commands that inspect and operate a swarm. */
@NullMarked
package dev.starling.app.cli.admin;

import org.jspecify.annotations.NullMarked;
