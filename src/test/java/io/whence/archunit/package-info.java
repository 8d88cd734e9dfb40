/** ArchUnit rules for package dependencies, framework use and side effects. */
@NullMarked
package io.whence.archunit;

import org.jspecify.annotations.NullMarked;
