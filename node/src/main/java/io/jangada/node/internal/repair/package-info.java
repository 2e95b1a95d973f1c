/** The messages with which members repair each other's storage, and their encoding. */
@NullMarked
package io.jangada.node.internal.repair;

import org.jspecify.annotations.NullMarked;
