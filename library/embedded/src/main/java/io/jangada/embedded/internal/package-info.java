/**
 * What the library's members, hosts and clients have in common: the formats of the directory and of
 * the requests between peers, argument checks, addresses and callback threads. Not part of the API.
 */
@NullMarked
package io.jangada.embedded.internal;

import org.jspecify.annotations.NullMarked;
