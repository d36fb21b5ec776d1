/** Chooses the mode, supplies the codec and the recipes, checks the start, and ties the service to the context. */
@NullMarked
package io.distsync.boot.internal.service;

import org.jspecify.annotations.NullMarked;
