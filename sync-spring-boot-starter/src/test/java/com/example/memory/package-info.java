/** Applications whose memory {@code MemoryCeilingTest} measures. Of the test libraries, only {@code Waits} is available to them. */
@NullMarked
package com.example.memory;

import org.jspecify.annotations.NullMarked;
