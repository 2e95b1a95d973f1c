@NullMarked
package io.jangada.simtools.nemesis;

import org.jspecify.annotations.NullMarked;
