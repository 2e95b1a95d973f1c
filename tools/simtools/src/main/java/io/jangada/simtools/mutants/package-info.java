/**
 * Mutation testing, which tests the tests: it breaks the product's rules one at a time, and the
 * simulator or the model checker must catch each with the expected invariant. A {@link
 * io.jangada.simtools.mutants.Mutant} is a text file of source replacements. {@code MutantRunner}
 * compiles a changed copy in a temporary directory and runs it in an isolated class loader. None of
 * this is part of the product.
 */
@NullMarked
package io.jangada.simtools.mutants;

import org.jspecify.annotations.NullMarked;
