/** The Auth service, with logins and password hashing. */
@NullMarked
package io.jangada.server.etcd.auth;

import org.jspecify.annotations.NullMarked;
