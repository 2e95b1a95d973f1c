/**
 * The browser code of the console and the playground, as class path resources, and the response
 * headers that both serve it with. This package is internal to Jangada's programs.
 */
@NullMarked
package io.jangada.web;

import org.jspecify.annotations.NullMarked;
