/** Functions on text whose results are stored or compared between nodes, and therefore never change. */
@NullMarked
package io.distsync.internal.text;

import org.jspecify.annotations.NullMarked;
