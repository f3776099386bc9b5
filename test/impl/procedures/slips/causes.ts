// The words by which nodes name the causes that several slips share.

export const OTHER_CLUSTER = /(second|another|two|different) clusters?/;
export const CHANGED_PEERS = /peers: the node in .* was previously started with/;
export const NOT_A_MEMBER = /is not a member/;
export const WIPED = /its disk was wiped/;
export const WAITING = /began on an empty folder, and serves nobody until it has met/;
export const TWIN = /another node "\w" is running|another process of that name/;

export const anyOf = (...causes: RegExp[]): RegExp =>
  new RegExp(causes.map(({ source }) => source).join("|"));
