/** Clients and applications, against real members. */
@NullMarked
package io.jangada.server.it.clients;

import org.jspecify.annotations.NullMarked;
