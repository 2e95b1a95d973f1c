/** Clients and applications, against real members. */
@NullMarked
package io.jangada.e2e.clients;

import org.jspecify.annotations.NullMarked;
