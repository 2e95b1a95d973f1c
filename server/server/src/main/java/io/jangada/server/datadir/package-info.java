/**
 * The data directory, and the ways to create one: bootstrap, join, restore and {@code
 * --force-new-cluster}.
 */
@NullMarked
package io.jangada.server.datadir;

import org.jspecify.annotations.NullMarked;
