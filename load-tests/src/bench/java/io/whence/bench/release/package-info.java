/** Compares this build with the previous release. */
package io.whence.bench.release;
