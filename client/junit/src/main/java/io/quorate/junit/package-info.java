/** A JUnit Jupiter extension that gives each test a new tenant of a throwaway server. */
@NullMarked
package io.quorate.junit;

import org.jspecify.annotations.NullMarked;
