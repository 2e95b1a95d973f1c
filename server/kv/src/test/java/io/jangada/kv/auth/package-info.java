/** Tests of role-based access control. */
@NullMarked
package io.jangada.kv.auth;

import org.jspecify.annotations.NullMarked;
