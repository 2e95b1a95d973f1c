/** Starting, deploying and monitoring members. */
@NullMarked
package io.jangada.server.it.deploy;

import org.jspecify.annotations.NullMarked;
