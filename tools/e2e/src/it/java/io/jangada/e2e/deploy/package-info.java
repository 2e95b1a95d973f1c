/** Starting, deploying and monitoring members. */
@NullMarked
package io.jangada.e2e.deploy;

import org.jspecify.annotations.NullMarked;
