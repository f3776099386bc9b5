// The state of the playground and what its controls do. Playground.vue displays it.
import { computed, onBeforeUnmount, onMounted, type Ref, ref, shallowRef } from "vue";
import exampleData from "./dist/examples.json";
import {
  addOwnSpec,
  loadDraft,
  loadLastOpened,
  loadOwnSpecs,
  saveDraft,
  saveLastOpened,
} from "./drafts.ts";
import { Editor, type Mark } from "./editor.ts";
import { NEW_SPEC } from "./new-spec.ts";
import { startCheck } from "./sandbox.ts";
import { decodeFragment, encodeFragment, SHARE_PREFIX } from "./share.ts";
import { qualifyVerified, TypeChecker } from "./type-checker.ts";
import type {
  CheckRequest,
  Choice,
  Example,
  LoadedProject,
  MutatedRule,
  Outcome,
  Project,
  SourceLocation,
  SourceRange,
  TypeProblem,
  WorkerMessage,
} from "./types.ts";

const BUILT_IN_EXAMPLES: readonly Example[] = exampleData;

/** How long after the last edit the types are checked. It also lets a new page render first. */
const TYPE_CHECK_DELAY_MS = 400;

export const usePlayground = (editorElement: Ref<HTMLElement | undefined>) => {
  const ownSpecs = shallowRef(loadOwnSpecs());
  const examples = computed(() => [...ownSpecs.value, ...BUILT_IN_EXAMPLES]);
  /** The project before any edit. */
  const original = shallowRef<Example>(BUILT_IN_EXAMPLES[0]);
  const files = shallowRef<Project["files"]>(original.value.files);
  const currentFile = ref("");
  const choices = shallowRef<readonly Choice[]>([]);
  const choice = ref("");
  /** Undefined unless a check is running. */
  const progress = ref<string>();
  const outcome = shallowRef<Outcome>();
  /** The label of the instance that is being checked, or that the outcome is for. */
  const checkedLabel = ref<string>();
  /** The rule that is changed by the mutant that is being checked. */
  const mutated = shallowRef<MutatedRule>();
  const notice = ref("");
  const link = ref("");
  /** Whether the outcome belongs to an earlier version of the text. */
  const isStale = ref(false);
  const isEdited = computed(() =>
    Object.entries(original.value.files).some(([file, text]) => files.value[file] !== text),
  );
  /** The latest answer of the type checker, and the text that it is for. */
  const types = shallowRef<{ files: Project["files"]; problems: TypeProblem[] | undefined }>();
  /** The files that the last check did not load, as after pasting another spec over an example. */
  const unusedFiles = shallowRef<readonly string[]>([]);
  /** Undefined until the type checker has answered, or if it did not run. */
  const typeProblems = computed(() =>
    types.value?.problems?.filter(({ file }) => !unusedFiles.value.includes(file)),
  );
  const typeChecker = new TypeChecker();
  let typeCheckTimer: ReturnType<typeof setTimeout>;
  let editor: Editor;
  let stopWorker = () => {};
  /** A verified outcome that is not shown until the types of its text are known. */
  let heldOutcome: Outcome | undefined;
  /** The code that the instance which is being checked does not use. */
  let unused: readonly SourceRange[] = [];

  const markErrors = () => {
    const marks: Mark[] =
      types.value?.files === files.value ? [...(types.value.problems ?? [])] : [];
    const { location, summary = "" } = outcome.value ?? {};
    if (location && !isStale.value) marks.push({ ...location, message: summary });
    editor.setMarks(marks.filter(({ file }) => file === currentFile.value));
  };

  const checkTypes = async (checked: Project["files"]) => {
    if (types.value?.files === checked && types.value.problems) return types.value.problems;
    const problems = await typeChecker.findProblems(checked);
    if (checked === files.value) {
      types.value = { files: checked, problems };
      markErrors();
    }
    return problems;
  };

  const scheduleTypeCheck = () => {
    clearTimeout(typeCheckTimer);
    typeCheckTimer = setTimeout(() => void checkTypes(files.value), TYPE_CHECK_DELAY_MS);
  };

  const showFile = (file: string) => {
    currentFile.value = file;
    editor.show(file, files.value[file]);
    markErrors();
  };

  const showLocation = ({ file, line }: SourceLocation) => {
    if (!Object.hasOwn(files.value, file)) return;
    showFile(file);
    editor.scrollToLine(line);
  };

  const showRange = ({ file, line, lastLine }: SourceRange) => {
    if (!Object.hasOwn(files.value, file)) return;
    showFile(file);
    editor.selectLines(line, lastLine);
  };

  /** Opens the editor at the changed rule, unless the reader is already working on the text. */
  const showMutation = (found: MutatedRule) => {
    mutated.value = found;
    const range = found.rule ?? found.change;
    if (range !== undefined && !isEdited.value) showRange(range);
  };

  const clearOutcome = () => {
    stopWorker();
    mutated.value = undefined;
    progress.value = outcome.value = checkedLabel.value = heldOutcome = undefined;
    notice.value = link.value = "";
    isStale.value = false;
    markErrors();
  };

  const open = (example: Example) => {
    clearOutcome();
    original.value = example;
    saveLastOpened(example.name);
    unusedFiles.value = [];
    const draft = loadDraft(example.name) ?? example;
    files.value = draft.files ?? example.files;
    choices.value = draft.choices;
    choice.value = draft.choice;
    types.value = undefined;
    editor.clear();
    showFile(Object.keys(files.value)[0]);
    scheduleTypeCheck();
  };

  const save = () =>
    saveDraft(original.value.name, {
      files: isEdited.value ? files.value : undefined,
      choices: choices.value,
      choice: choice.value,
    });

  /** The address names what is open, so that a reload comes back to it. */
  const updateAddress = (fragment = "") => {
    const query = `?example=${encodeURIComponent(original.value.name)}`;
    history.replaceState(history.state, "", query + fragment);
  };

  const addSpec: typeof addOwnSpec = (prefix, spec) => {
    const added = addOwnSpec(prefix, spec);
    ownSpecs.value = loadOwnSpecs();
    return added;
  };

  /** Ctrl+Z undoes a reset only until another example is opened, so the edits are also saved. */
  const reset = () => {
    const { name, files: texts, choices: offered, choice: first } = original.value;
    const kept = addSpec(`${name}-before-reset`, { ...createRequest(), choices: choices.value });
    for (const file of [...Object.keys(texts), currentFile.value]) {
      showFile(file);
      editor.replaceText(texts[file]);
    }
    editor.focus();
    choices.value = offered;
    if (!offered.some((one) => one.name === choice.value)) choice.value = first;
    save();
    clearOutcome();
    notice.value = `Your edits are kept in the list of examples, as ${kept.name}.`;
  };

  const edit = (file: string, text: string) => {
    files.value = { ...files.value, [file]: text };
    save();
    isStale.value = true;
    link.value = "";
    // Whoever copied the address now would share the text from before the edit.
    if (location.hash.startsWith(SHARE_PREFIX)) updateAddress();
    scheduleTypeCheck();
  };

  const createRequest = (): CheckRequest => ({
    files: files.value,
    entry: original.value.entry,
    choice: choice.value,
  });

  const finish = (result: Outcome) => {
    progress.value = heldOutcome = undefined;
    outcome.value = result;
    if (result.location && !isStale.value) showLocation(result.location);
  };

  const finishAfterTypes = async (verified: Outcome, checked: Project["files"]) => {
    heldOutcome = verified;
    progress.value = "Waiting for the type checker…";
    const problems = await checkTypes(checked);
    const isUsed = ({ file, line }: TypeProblem) =>
      !unused.some((range) => range.file === file && range.line <= line && line <= range.lastLine);
    if (heldOutcome === verified) finish(qualifyVerified(verified, problems?.filter(isUsed)));
  };

  /**
   * The worker falls back to another instance if the chosen one is gone. That is what the user means
   * only if none of the earlier instances is left, as after pasting another spec.
   */
  const updateChoices = ({
    choices: exported = choices.value,
    choice: checkedName,
  }: LoadedProject) => {
    const wanted = choice.value;
    const isNew = !exported.some(({ name, label }) =>
      choices.value.some((earlier) => earlier.name === name && earlier.label === label),
    );
    choices.value = exported;
    choice.value = checkedName;
    save();
    if (checkedName === wanted || isNew) {
      checkedLabel.value = exported.find(({ name }) => name === checkedName)?.label;
      return;
    }
    stopWorker();
    finish({
      verdict: "not checked",
      summary: `The spec no longer exports "${wanted}". Choose an instance, and press Check again.`,
    });
  };

  const receive = (message: WorkerMessage, checked: Project["files"]) => {
    if (message.type === "loaded") {
      unused = message.unused;
      unusedFiles.value = unused
        .filter(
          ({ file, line, lastLine }) => line === 1 && lastLine === checked[file].split("\n").length,
        )
        .map(({ file }) => file);
      updateChoices(message);
    } else if (message.type === "mutant") {
      showMutation(message.mutated);
    } else if (message.type === "progress") {
      progress.value = message.text;
    } else if (message.type === "finished") {
      if (message.outcome.verdict === "verified") void finishAfterTypes(message.outcome, checked);
      else finish(message.outcome);
    }
  };

  const check = () => {
    clearOutcome();
    progress.value = "Starting…";
    const request = createRequest();
    stopWorker = startCheck(request, (message) => receive(message, request.files));
  };

  const stop = () => {
    if (heldOutcome !== undefined) typeChecker.stop();
    clearOutcome();
    outcome.value = {
      verdict: "stopped",
      summary: "The check did not finish, so it has no result.",
    };
  };

  const share = async () => {
    try {
      link.value = location.origin + location.pathname + (await encodeFragment(createRequest()));
    } catch (error) {
      notice.value = (error as Error).message;
      return;
    }
    try {
      await navigator.clipboard.writeText(link.value);
      notice.value = "The link is copied.";
    } catch {
      notice.value = "Copy this link:";
    }
  };

  const chooseExample = (name: string) => {
    open(examples.value.find((example) => example.name === name)!);
    updateAddress();
  };

  const chooseInstance = (name: string) => {
    clearOutcome();
    choice.value = name;
    save();
    updateAddress();
  };

  const createSpec = () => {
    chooseExample(addSpec("new-spec", NEW_SPEC).name);
    editor.focus();
  };

  /** The instances of a shared spec are unknown until it runs, and it runs only after a click. */
  const openShared = async () => {
    const { hash } = location;
    if (!hash.startsWith(SHARE_PREFIX)) return;
    const shared = await decodeFragment(hash);
    if (shared === undefined) {
      notice.value = "This link is incomplete, damaged or too large. Ask for it again.";
      return;
    }
    const choices = [
      { name: shared.choice, label: shared.choice, isMutant: false, isScenario: false },
    ];
    const known = ownSpecs.value.find(({ fragment }) => fragment === hash);
    open(known ?? addSpec("shared", { ...shared, choices, fragment: hash }));
    updateAddress(isEdited.value ? "" : hash);
    notice.value = isEdited.value
      ? "You have edited the spec of this link. Reset restores the link's text."
      : "This spec came from a link. Read it, and press Check to run it.";
  };

  /** The link in the top bar names no example. It must not take the place of the reader's own work. */
  const findWorkInProgress = (): Example | undefined => {
    const name = loadLastOpened();
    const edited = BUILT_IN_EXAMPLES.filter((one) => loadDraft(one.name)?.files !== undefined);
    return [...ownSpecs.value, ...edited].find((one) => one.name === name);
  };

  /** `?example=redlock` opens an example, and `?example=redlock/flawed` also checks an instance. */
  const openLinkedExample = () => {
    const target = new URLSearchParams(location.search).get("example");
    const example =
      ownSpecs.value.find(({ name }) => name === target) ??
      BUILT_IN_EXAMPLES.find(({ name }) => name === target?.split("/")[0]) ??
      BUILT_IN_EXAMPLES.find(({ choices }) => choices.some(({ label }) => label === target));
    open((target === null ? findWorkInProgress() : example) ?? BUILT_IN_EXAMPLES[0]);
    if (target === null || target === example?.name) return;
    const linked = example?.choices.find(({ label }) => label === target);
    if (linked === undefined) {
      notice.value = `There is no example "${target}".`;
      return;
    }
    if (!choices.value.some(({ name }) => name === linked.name)) choices.value = example!.choices;
    choice.value = linked.name;
    if (isEdited.value) notice.value = "You have edited this example. Reset restores it.";
    else if (!location.hash.startsWith(SHARE_PREFIX)) check();
  };

  onMounted(async () => {
    editor = new Editor(editorElement.value!, {
      onChange: edit,
      onCheck: check,
      complete: (file, offset) => typeChecker.complete(files.value, file, offset),
    });
    addEventListener("hashchange", openShared);
    openLinkedExample();
    await openShared();
  });

  onBeforeUnmount(() => {
    removeEventListener("hashchange", openShared);
    stopWorker();
    clearTimeout(typeCheckTimer);
    typeChecker.stop();
    editor.destroy();
  });

  return {
    examples,
    original,
    files,
    currentFile,
    choices,
    choice,
    progress,
    outcome,
    checkedLabel,
    mutated,
    notice,
    link,
    isStale,
    isEdited,
    types,
    typeProblems,
    unusedFiles,
    showFile,
    showLocation,
    showRange,
    chooseExample,
    chooseInstance,
    createSpec,
    check,
    stop,
    reset,
    share,
  };
};
