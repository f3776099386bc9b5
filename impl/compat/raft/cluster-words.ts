// Keeps the import path impl/consensus/raft/cluster-words working.
export {
  type ClusterCommand,
  type ClusterResult,
  clusterCommands,
  clusterResults,
  isForCluster,
  withCluster,
} from "../../kit/log/cluster-words.ts";
