/**
 * Role-based access control for the store. {@link AuthStore} holds the replicated users, roles and
 * permissions, and {@link Authorizer} authorizes each command against them when it is applied.
 */
@NullMarked
package io.jangada.kv.auth;

import org.jspecify.annotations.NullMarked;
