<script setup lang="ts">
// Whatever comes from a spec or its worker is shown as text, or inside the sandboxed viewer.
import { useData } from "vitepress";
import { computed, reactive, ref, watch } from "vue";
import { usePlayground } from "./use-playground.ts";
import { renderViewer } from "./viewer.ts";
import "./playground.css";

const editorElement = ref<HTMLElement>();
const resultElement = ref<HTMLElement>();
const isWide = ref(false);
const state = reactive(usePlayground(editorElement));

const groups = computed(() =>
  [...new Set(state.examples.map(({ group }) => group))].map((label) => ({
    label,
    names: state.examples.filter(({ group }) => group === label).map(({ name }) => name),
  })),
);
const choiceGroups = computed(() =>
  [
    {
      label: "Instances",
      choices: state.choices.filter((one) => !one.isMutant && !one.isScenario),
    },
    { label: "Scenarios", choices: state.choices.filter((one) => !one.isMutant && one.isScenario) },
    { label: "Mutants", choices: state.choices.filter(({ isMutant }) => isMutant) },
  ].filter(({ choices }) => choices.length > 0),
);
const usesConsole = computed(() =>
  Object.values(state.files).some((text) => /\bconsole\.\w/.test(text)),
);
const { isDark } = useData();
const viewerElement = ref<HTMLIFrameElement>();
const viewer = ref<string>();

// A new page would forget the selected step, so the frame is only told of a change of the theme.
watch(
  () => state.outcome?.trace,
  (trace) => (viewer.value = trace && renderViewer(trace, isDark.value)),
);
const sendTheme = () =>
  viewerElement.value?.contentWindow?.postMessage({ scheme: isDark.value ? "dark" : "light" }, "*");
watch(isDark, sendTheme);

watch(
  () => state.outcome,
  (outcome) => {
    // On a narrow screen the result is below the editor, where an error's line should stay in view.
    if (outcome && !outcome.location && !matchMedia("(min-width: 960px)").matches)
      resultElement.value?.scrollIntoView({ block: "nearest" });
  },
  { flush: "post" },
);
</script>

<template>
  <div class="playground vp-raw">
    <div class="controls">
      <label>
        Example
        <select
          name="example"
          :value="state.original.name"
          @change="state.chooseExample(($event.target as HTMLSelectElement).value)"
        >
          <optgroup v-for="group in groups" :key="group.label" :label="group.label">
            <option v-for="name in group.names" :key="name">{{ name }}</option>
          </optgroup>
        </select>
      </label>
      <label>
        Instance
        <select
          name="instance"
          :value="state.choice"
          @change="state.chooseInstance(($event.target as HTMLSelectElement).value)"
        >
          <optgroup v-for="group in choiceGroups" :key="group.label" :label="group.label">
            <option v-for="choice in group.choices" :key="choice.name" :value="choice.name">
              {{ choice.label }}
            </option>
          </optgroup>
        </select>
      </label>
      <div class="buttons">
        <button type="button" class="primary" @click="state.check">Check</button>
        <button type="button" :disabled="state.progress === undefined" @click="state.stop">
          Stop
        </button>
        <button type="button" @click="state.share">Share</button>
        <button type="button" :disabled="!state.isEdited" @click="state.reset">Reset</button>
        <button type="button" @click="state.createSpec">New spec</button>
      </div>
    </div>

    <div v-if="state.notice" class="notice" role="alert">
      {{ state.notice }}
      <input v-if="state.link" aria-label="Link to this spec" readonly :value="state.link">
    </div>

    <div class="panes" :class="{ 'result-only': isWide && viewer, 'of-mutant': state.mutated }">
      <div class="source">
        <div class="files">
          <button
            v-for="(_, file) in state.files"
            :key="file"
            type="button"
            :aria-pressed="file === state.currentFile"
            @click="state.showFile(file)"
          >
            {{ file }}
          </button>
        </div>
        <div v-if="state.mutated && !state.isStale" class="mutated">
          <template v-if="state.mutated.name">
            The mutant changes <code>{{ state.mutated.name }}</code>.
          </template>
          <button v-if="state.mutated.rule" type="button" @click="state.showRange(state.mutated.rule)">
            Show the rule
          </button>
          <button v-if="state.mutated.change" type="button" @click="state.showRange(state.mutated.change)">
            Show the change
          </button>
        </div>
        <div ref="editorElement" class="editor" />
        <div class="types">
          <template v-if="!state.types">Checking types…</template>
          <template v-else-if="!state.typeProblems">The type checker did not run.</template>
          <template v-else-if="state.typeProblems.length === 0">No type errors.</template>
          <template v-if="state.unusedFiles.length > 0">
            The check did not use {{ state.unusedFiles.join(", ") }}.
          </template>
          <button
            v-for="(problem, index) in state.typeProblems"
            :key="index"
            type="button"
            @click="state.showLocation(problem)"
          >
            <code>{{ problem.file }}:{{ problem.line }}</code> {{ problem.message }}
          </button>
        </div>
      </div>

      <div ref="resultElement" class="result">
        <div
          class="status"
          :class="{ stale: state.isStale }"
          role="status"
          :data-verdict="state.outcome?.verdict"
        >
          <template v-if="state.progress !== undefined">
            <b>checking</b> {{ state.progress }}
          </template>
          <template v-else-if="state.outcome">
            <b>{{ state.outcome.verdict }}</b>
            <code v-if="state.outcome.location">
              {{ state.outcome.location.file }}:{{ state.outcome.location.line }}
            </code>
            <code v-else-if="state.checkedLabel">{{ state.checkedLabel }}</code>
            {{ state.outcome.summary }}
            <em v-if="state.isStale">You have edited the spec since this check.</em>
          </template>
          <template v-else>Press Check to try every possible order of the steps.</template>
          <button v-if="viewer" type="button" class="widen" @click="isWide = !isWide">
            {{ isWide ? "Show code" : "Widen" }}
          </button>
        </div>
        <div v-if="usesConsole" class="hint">
          <code>console.log</code> prints to your browser's developer console, not to this page.
        </div>
        <!-- The key replaces the frame, because loading a new page into it would add to the history. -->
        <iframe
          v-if="viewer"
          :key="viewer"
          ref="viewerElement"
          title="Counterexample"
          sandbox="allow-scripts"
          :srcdoc="viewer"
          @load="sendTheme"
        />
        <details v-if="state.outcome?.report" :open="!viewer">
          <summary>Report</summary>
          <pre>{{ state.outcome.report }}</pre>
        </details>
      </div>
    </div>
  </div>
</template>
