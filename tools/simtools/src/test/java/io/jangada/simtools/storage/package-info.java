@NullMarked
package io.jangada.simtools.storage;

import org.jspecify.annotations.NullMarked;
