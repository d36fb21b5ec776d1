package io.distsync.release;

/**
 * The commands of a node that runs in a separate process, on any release of the library. Their signatures use only types
 * of the oldest release. A command fails on a release that lacks its recipe.
 */
interface Node
        extends ProcessCommands,
                TopicCommands,
                RecipeCommands,
                EventCommands,
                ShardCommands,
                ConfigCommands,
                CacheCommands,
                WorkerCommands,
                TurnCommands,
                GroupCommands,
                RecoveryCommands {}
