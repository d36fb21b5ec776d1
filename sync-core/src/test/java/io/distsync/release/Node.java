package io.distsync.release;

/** The commands of a node that runs in a separate process, on any release of the library. */
interface Node extends ProcessCommands, TopicCommands, RecipeCommands {}
