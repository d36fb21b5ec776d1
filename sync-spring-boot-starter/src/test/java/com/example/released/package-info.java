/**
 * Applications that were written for a published release. {@code ReleasedProgramsTest} compiles each one against the jars of that
 * release, so it can use no later API. Of the test support, only {@code Waits} is available.
 */
@NullMarked
package com.example.released;

import org.jspecify.annotations.NullMarked;
